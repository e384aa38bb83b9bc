using Tsdb.Testing.Samples;

namespace Tsdb.Testing.Influx;

/// <summary>The values of <c>Query:BatchRows</c>, on which no result may depend.</summary>
public static class BatchSizes
{
    /// <summary>A boundary after each row, boundaries within windows and groups, and the default.</summary>
    public static IReadOnlyList<int> All { get; } = [1, 3, 4096];

    /// <summary>Returns all sizes in the long form, and one in the short form.</summary>
    public static IReadOnlyList<int> Of(int quick) => TestSize.IsLong ? All : [quick];
}
