using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Statements;

/// <summary>A continuous query in its <see cref="ContinuousQuerySchedule"/>. Not thread-safe.</summary>
internal sealed class ContinuousQueryJob(string database, ContinuousQueryEntry entry)
{
    /// <summary>The name of its database in the catalog.</summary>
    public string Database => database;

    public ContinuousQuery Query { get; } = ContinuousQueries.Parse(entry);

    public ContinuousQueryEntry Entry { get; set; } = entry;

    public long NextRunNs => Query.NextRunNs(Entry.CompletedNs);

    /// <summary>The queries whose results it reads, possibly including itself.</summary>
    public ContinuousQuerySet[] Inputs { get; set; } = [];

    /// <summary>The other queries whose order relative to it matters: the readers and the writers of its target.</summary>
    public ContinuousQuerySet[] Neighbors { get; set; } = [];

    /// <summary>The sets that it belongs to.</summary>
    public ContinuousQuerySet[] Sets { get; set; } = [];

    /// <summary>Its position among the runs that are due at the same time.</summary>
    public int Rank { get; set; }

    /// <summary>The most runs that its next step may merge.</summary>
    public int StepRuns { get; set; } = 1;

    /// <summary>The earliest turn goes first. A step postpones the turn by its own duration, so a slow query leaves as much time to the others.</summary>
    public long TurnNs { get; set; }

    /// <summary>After a failure, the time of its next attempt.</summary>
    public long? RetryNs { get; set; }

    /// <summary>What the last step left out, such as values of another type.</summary>
    public string? Warning { get; set; }

    /// <summary>Passes its next run, its rank and whether it has failed to its sets.</summary>
    public void UpdateSets() => Array.ForEach(Sets, set => set.Put(this));

    /// <summary>The latest run of this query that precedes the next run of another.</summary>
    public long LimitNsBefore(ContinuousQueryJob other) => Rank < other.Rank ? other.NextRunNs : other.NextRunNs - 1;
}
