namespace Tsdb.Query.Samples;

/// <summary>The samples of a window on which a function depends, besides their number. Chunk statistics give exactly these, without decoding.</summary>
internal enum WindowNeeds
{
    All,

    /// <summary>The lowest and the highest value, but not their times.</summary>
    Extremes,

    /// <summary>The first and the last.</summary>
    Ends,

    /// <summary>The first, the last, and those around each decrease.</summary>
    EndsAndResets,
}
