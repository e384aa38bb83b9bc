using Tsdb.Model.Reading;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Packing;

/// <summary>Where the values of a pack are, and which of them are hidden. Safe for concurrent use.</summary>
internal interface IPackStore
{
    /// <summary>True if <see cref="HiddenOf"/> may return anything.</summary>
    bool IsMasked { get; }

    /// <summary>Returns the hidden times of a series of a column; null if there are none.</summary>
    HiddenTimes? HiddenOf(int column, int series);

    /// <summary>Sets the first values of a column to those of a frame. Returns false if it is corrupt, and that was reported.</summary>
    /// <exception cref="Model.Errors.CorruptionException">The frame is corrupt, and the reader does not tolerate that.</exception>
    bool TryDecode(int group, int column, RowColumn into);

    /// <summary>Verifies that what was read from the index is valid.</summary>
    /// <exception cref="Model.Errors.CorruptionException">A page was lost.</exception>
    void Confirm();
}
