namespace Tsdb.InfluxQL.Statements;

/// <summary>The continuous queries that read one place, or that write it, in the order of their next runs. Not thread-safe.</summary>
internal sealed class ContinuousQuerySet
{
    private readonly SortedSet<(long NextRunNs, int Rank)> _ready = [];
    private readonly SortedSet<(long NextRunNs, int Rank)> _failed = [];
    private readonly Dictionary<ContinuousQueryJob, (long NextRunNs, int Rank)> _positions = [];
    private readonly Dictionary<int, ContinuousQueryJob> _byRank = [];

    /// <summary>The member whose next run is the earliest among those that have failed.</summary>
    public ContinuousQueryJob? FirstFailed => _failed.Count == 0 ? null : _byRank[_failed.Min.Rank];

    public bool Contains(ContinuousQueryJob job) => _positions.ContainsKey(job);

    /// <summary>Adds a query, or moves it after a step or a failure.</summary>
    public void Put(ContinuousQueryJob job)
    {
        if (_positions.TryGetValue(job, out (long, int) former))
        {
            _ready.Remove(former);
            _failed.Remove(former);
        }

        _byRank[job.Rank] = job;
        (job.RetryNs is null ? _ready : _failed).Add(_positions[job] = (job.NextRunNs, job.Rank));
    }

    /// <summary>Returns the member, other than a given one, that has not failed and has the earliest next run at or after a time.</summary>
    public ContinuousQueryJob? FirstReady(long fromNs, ContinuousQueryJob except) =>
        _ready.GetViewBetween((fromNs, 0), (long.MaxValue, int.MaxValue)).Select(position => _byRank[position.Rank]).FirstOrDefault(job => job != except);
}
