namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>The end offsets of a run in each scratch file. A run starts where the previous one ends.</summary>
/// <param name="SeriesCount">The number of series.</param>
/// <param name="PairCount">The number of distinct name=value pairs.</param>
/// <param name="RowsEnd">The end of its rows.</param>
/// <param name="PairsEnd">The end of its pairs and the rows that have each.</param>
/// <param name="ShardsEnd">The end of its virtual shards and the rows in each.</param>
internal readonly record struct RunParts(int SeriesCount, int PairCount, long RowsEnd, long PairsEnd, long ShardsEnd);
