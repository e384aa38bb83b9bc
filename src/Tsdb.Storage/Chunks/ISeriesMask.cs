namespace Tsdb.Storage.Chunks;

/// <summary>The hidden time ranges of each series in one block or shard head. Safe for concurrent use; does not change while held.</summary>
internal interface ISeriesMask
{
    /// <summary>The hidden times of a series; null when nothing of it is hidden.</summary>
    /// <param name="series">The series' number in the source.</param>
    HiddenTimes? Of(uint series);
}
