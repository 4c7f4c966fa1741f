package io.holdfast.config.internal.binding;

import io.holdfast.config.Codec;
import io.holdfast.kv.Bytes;
import java.util.function.Function;

/** A codec made of a decoding function and a description of valid input. */
public record DescribedCodec<T>(String form, boolean isSecret, Function<Bytes, ? extends T> reading)
    implements Codec<T> {
  @Override
  public T decode(Bytes bytes) {
    return reading.apply(bytes);
  }
}
