/** Generates the certificates, users and configuration files of a secured cluster. */
@NullMarked
package io.holdfast.cli.cluster.init;

import org.jspecify.annotations.NullMarked;
