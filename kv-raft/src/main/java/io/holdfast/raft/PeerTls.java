package io.holdfast.raft;

import java.nio.file.Path;

/**
 * Mutual TLS settings for peer connections. Each certificate must be signed by a trusted CA and
 * contain the node's name as a DNS subject alternative name. A stolen certificate can therefore
 * impersonate only its own node.
 *
 * <p>Either all nodes use TLS or none. Changed files are reloaded within a few seconds; if they are
 * invalid, the previous ones stay in use.
 *
 * @param authorities a PEM file of trusted CA certificates
 * @param certificate a PEM file with this node's certificate chain, valid for both server and
 *     client authentication
 * @param key a PEM file with the unencrypted private key
 */
public record PeerTls(Path authorities, Path certificate, Path key) {}
