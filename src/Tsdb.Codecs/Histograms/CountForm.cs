namespace Tsdb.Codecs.Histograms;

/// <summary>How the deltas of a <see cref="CountColumn"/> are encoded. Part of the format: numbers never change meaning.</summary>
internal enum CountForm
{
    /// <summary>All deltas are 0.</summary>
    Constant = 0,

    /// <summary>Each delta as is.</summary>
    Plain = 1,

    /// <summary>Alternating zero-run lengths and deltas minus 1, for rarely hit buckets.</summary>
    Sparse = 2,

    /// <summary>Each delta minus the mean delta, zig-zag encoded, for frequently hit buckets and values that also decrease.</summary>
    Centred = 3,

    /// <summary>Each delta minus the <see cref="MovingMean"/> of earlier ones, zig-zag encoded, for frequently hit buckets under changing load.</summary>
    Drifting = 4,
}
