package io.holdfast.cli.bench;

import io.holdfast.cli.bench.load.LoadOptions;
import io.holdfast.cli.bench.load.Row;
import java.time.Duration;
import java.util.List;

/**
 * The rows and settings of a benchmark run.
 *
 * @param warmUp the unmeasured time per server and row
 * @param untilSteady whether closed and paced loads instead warm up until they are steady
 * @param extra how long a row that compares a p99 may run on to collect enough samples
 * @param round the length of one round
 * @param rounds the number of rounds per server and row
 * @param startKeys the number of keys loaded before measuring crash recovery
 * @param queueTimeout the time limit for filling and serving one queue
 */
public record BenchPlan(
    List<Row> rows,
    Duration warmUp,
    boolean untilSteady,
    Duration extra,
    Duration round,
    int rounds,
    LoadOptions load,
    int startKeys,
    Duration queueTimeout) {}
