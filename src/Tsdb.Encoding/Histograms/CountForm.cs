namespace Tsdb.Encoding.Histograms;

/// <summary>How what the integers of a <see cref="CountColumn"/> rise by is written. Part of the format: numbers never change meaning.</summary>
internal enum CountForm
{
    /// <summary>They do not rise.</summary>
    Constant = 0,

    /// <summary>Each rise.</summary>
    Plain = 1,

    /// <summary>How often there was none, then a rise less 1, and so on: for buckets that are seldom hit.</summary>
    Sparse = 2,

    /// <summary>Each rise less the mean one, zig-zag: for buckets that are often hit, and for what also falls.</summary>
    Centred = 3,

    /// <summary>Each rise less the <see cref="MovingMean"/> of those before it, zig-zag: for buckets that are often hit, under a load that changes.</summary>
    Drifting = 4,
}
