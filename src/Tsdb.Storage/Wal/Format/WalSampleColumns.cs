namespace Tsdb.Storage.Wal.Format;

/// <summary>Reusable buffers for the decoded columns of one SAMPLES record. Not thread-safe.</summary>
internal sealed class WalSampleColumns
{
    private uint[] _slots = [];
    private long[] _timestampsNs = [];
    private double[] _values = [];

    public int Count { get; private set; }

    /// <summary>The slot of each sample's series.</summary>
    public Span<uint> Slots => _slots.AsSpan(0, Count);

    /// <summary>Each sample's timestamp in nanoseconds.</summary>
    public Span<long> TimestampsNs => _timestampsNs.AsSpan(0, Count);

    /// <summary>Each sample's value.</summary>
    public Span<double> Values => _values.AsSpan(0, Count);

    /// <summary>Resizes the columns to <paramref name="count"/> samples with undefined contents.</summary>
    public void Resize(int count)
    {
        if (count > _slots.Length)
        {
            _slots = new uint[count];
            _timestampsNs = new long[count];
            _values = new double[count];
        }

        Count = count;
    }

    /// <summary>Drops the samples whose slot is not in <paramref name="known"/> and returns their count.</summary>
    public int KeepOnly(SlotSet known)
    {
        if (known.ContainsAll(Slots))
        {
            return 0;
        }

        int kept = 0;
        for (int i = 0; i < Count; i++)
        {
            if (known.Contains(_slots[i]))
            {
                _slots[kept] = _slots[i];
                _timestampsNs[kept] = _timestampsNs[i];
                _values[kept] = _values[i];
                kept++;
            }
        }

        int dropped = Count - kept;
        Count = kept;
        return dropped;
    }
}
