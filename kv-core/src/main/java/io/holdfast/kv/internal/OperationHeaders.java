package io.holdfast.kv.internal;

import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;

/** Changes the headers of an operation of any kind. */
public final class OperationHeaders {
  private OperationHeaders() {}

  /** Returns an operation that differs from {@code operation} only in its headers. */
  public static Operation replace(Operation operation, Headers headers) {
    if (headers.equals(operation.headers())) {
      return operation;
    }
    String key = operation.key();
    return switch (operation) {
      case Operation.Put put ->
          new Operation.Put(key, put.value(), headers, put.ttl(), put.owner(), put.rollup());
      case Operation.Delete delete -> new Operation.Delete(key, headers, delete.ttl());
      case Operation.Purge purge -> new Operation.Purge(key, headers, purge.ttl());
      case Operation.HandOver over ->
          new Operation.HandOver(key, over.queue(), headers, over.ttl(), over.freedTtl());
    };
  }
}
