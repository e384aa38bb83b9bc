namespace Tsdb.Model.Records;

/// <summary>The times that one call gave to its records with <see cref="TsdbDuplicates.Keep"/>, for a repetition if it fails. Not thread-safe.</summary>
/// <param name="first">The <see cref="DuplicateGuard.IdentityOf">identity</see> of the first record, by which a repetition is recognized.</param>
internal sealed class KeptRecords(ulong first)
{
    public const int MaxCount = 1_000_000;

    private readonly List<(ulong Record, long TimeNs)> _placed = [];
    private readonly Dictionary<ulong, Queue<long>> _unrepeated = [];

    public ulong First => first;

    public int Count => _placed.Count;

    public void Add(ulong record, long timeNs)
    {
        if (_placed.Count < MaxCount)
        {
            _placed.Add((record, timeNs));
        }
    }

    /// <summary>Changes the time of the record that was added last, if it has the former one.</summary>
    public void MoveLast(long fromNs, long toNs)
    {
        if (_placed is [.., var last] && last.TimeNs == fromNs)
        {
            _placed[^1] = (last.Record, toNs);
        }
    }

    /// <summary>Offers each time so far to one equal record.</summary>
    public void StartRepetition()
    {
        _unrepeated.Clear();
        foreach (IGrouping<ulong, long> times in _placed.GroupBy(placed => placed.Record, placed => placed.TimeNs))
        {
            _unrepeated[times.Key] = new Queue<long>(times);
        }
    }

    /// <summary>Gets the time that a record had in the failed call. Returns false for a further record.</summary>
    public bool TryRepeat(ulong record, out long timeNs)
    {
        timeNs = 0;
        return _unrepeated.TryGetValue(record, out Queue<long>? times) && times.TryDequeue(out timeNs);
    }
}
