using System.Numerics;

namespace Tsdb.Model.Reading;

/// <summary>The timestamp column that the readers of a row's fields have decoded last, so that only one of them decodes it. Not thread-safe.</summary>
internal sealed class RecentTimestamps
{
    private long[] _timestampsNs = [];
    private (ulong Id, int Count) _column;

    /// <summary>Fills a span with a column, if that is the remembered one.</summary>
    public bool TryCopy(ulong columnId, Span<long> timestampsNs) =>
        columnId != 0 && _column == (columnId, timestampsNs.Length) && _timestampsNs.AsSpan(0, _column.Count).TryCopyTo(timestampsNs);

    public void Remember(ulong columnId, ReadOnlySpan<long> timestampsNs)
    {
        if (_timestampsNs.Length < timestampsNs.Length)
        {
            _timestampsNs = GC.AllocateUninitializedArray<long>((int)BitOperations.RoundUpToPowerOf2((uint)timestampsNs.Length));
        }

        timestampsNs.CopyTo(_timestampsNs);
        _column = (columnId, timestampsNs.Length);
    }
}
