package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import io.holdfast.raft.internal.storage.SnapshotFolder.Draft;
import java.util.concurrent.CompletableFuture;

/**
 * The state of a snapshot download, from which a later {@link SnapshotCopy} can continue.
 *
 * @param bytes how much has been written to the draft
 * @param next the chunk that follows, which may still be arriving
 */
record PartialDownload(
    SnapshotSource source, Draft draft, long bytes, CompletableFuture<GetFileResponse> next) {}
