package io.holdfast.cli.bench.load;

/**
 * The data size and request rate of a load.
 *
 * @param keys the number of keys that puts and gets choose from
 * @param valueBytes the size of each value
 * @param perSecond the total rate, or 0 for a closed loop
 */
public record LoadOptions(int keys, int valueBytes, long perSecond) {}
