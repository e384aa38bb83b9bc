namespace Tsdb.Model.Writing;

/// <summary>The validity of cached series handles, as returned by <see cref="IAppender.ReviewHandles"/>.</summary>
internal enum HandleTrust : byte
{
    /// <summary>All handles are valid.</summary>
    Full = 0,

    /// <summary>
    /// Some series may have been evicted. Check each handle with <see cref="IAppender.AreKnown"/> before reuse, and discard those still unused at the next such
    /// result.
    /// </summary>
    Doubtful = 1,

    /// <summary>All handles must be discarded.</summary>
    None = 2,
}
