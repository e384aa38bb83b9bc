using Tsdb.Query.Evaluation;
using Tsdb.Query.Results;

namespace Tsdb.Query.Distributed;

/// <summary>Runs a part in all shard groups, and reads their rows in group order. Not thread-safe.</summary>
/// <remarks>
/// When its first row is needed, the next parts of the query are sent with it, so that a query makes one call to each group. They get little
/// memory (<see cref="PartRequest.IsEarly"/>), and one that fails runs again in its turn, so the limits and errors are those of sequential evaluation.
/// </remarks>
internal sealed class RemoteRows : IDisposable
{
    /// <summary>The maximum number of parts of a query that have run before they are needed.</summary>
    public const int MaxEarlyParts = 16;

    private readonly QueryContext _context;
    private readonly IRemoteParts _remote;
    private readonly PartRequest _request;
    private readonly PlanNode? _node;
    private (string Group, Stream Result)[]? _results;
    private bool _wasSentEarly;
    private Queue<BinaryReader>? _groups; // those with unread rows; null until the part has run

    /// <summary>Adds a part to the query.</summary>
    /// <param name="context">The query.</param>
    /// <param name="remote">The groups.</param>
    /// <param name="request">The part.</param>
    /// <param name="node">Receives the plan of each group; null unless the query is explained.</param>
    public RemoteRows(QueryContext context, IRemoteParts remote, PartRequest request, PlanNode? node)
    {
        (_context, _remote, _request, _node) = (context, remote, request with { WantsPlan = node is not null }, node);
        context.UnreadParts.Add(this);
    }

    /// <inheritdoc cref="PartRequest.KeptLabels"/>
    public IReadOnlyList<string>? KeptLabels { get; set; }

    /// <summary>Fetches the plans without running the part.</summary>
    public void Explain()
    {
        try
        {
            Keep(Evaluate([_request with { IsExecuted = false }]), index: 0);
            ReadHeaders();
        }
        finally
        {
            CloseResults();
        }
    }

    /// <summary>Returns a reader at the next row, which the caller reads to its end; null after the last.</summary>
    public BinaryReader? Next()
    {
        _context.Budget.ThrowIfStopped();
        _groups ??= Run();
        while (_groups.TryPeek(out BinaryReader? group))
        {
            if (group.ReadBoolean())
            {
                return group;
            }

            _groups.Dequeue();
            group.BaseStream.ReadByte(); // lets the call end, which costs less than canceling it
            group.Dispose();
        }

        return null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _context.UnreadParts.Remove(this);
        CloseResults();
        _groups = null;
    }

    private Queue<BinaryReader> Run()
    {
        _context.UnreadParts.Remove(this);
        if (_results is null)
        {
            RemoteRows[] parts = [this, .. _context.UnreadParts.Take(MaxEarlyParts).Cast<RemoteRows>().Where(next => !next._wasSentEarly)];
            (string, Stream?[])[] groups =
                Evaluate(Array.ConvertAll(parts, part => part._request with { KeptLabels = part.KeptLabels, IsEarly = part != this }));
            for (int i = 0; i < parts.Length; i++)
            {
                parts[i]._wasSentEarly = i > 0;
                parts[i].Keep(groups, i);
            }
        }

        return ReadHeaders();
    }

    private (string Group, Stream?[] Results)[] Evaluate(PartRequest[] parts) =>
        _remote.Evaluate(_context.Tenant, parts, _context.ReadPoint, _context.Notes, _context.CancellationToken);

    // A result is of use only if every group has one.
    private void Keep((string Group, Stream?[] Results)[] groups, int index)
    {
        _results = [.. groups.Where(group => group.Results[index] is not null).Select(group => (group.Group, group.Results[index]!))];
        if (_results.Length < groups.Length)
        {
            CloseResults();
        }
    }

    private void CloseResults()
    {
        Array.ForEach(_results ?? [], group => group.Result.Dispose());
        _results = null;
    }

    private Queue<BinaryReader> ReadHeaders()
    {
        var groups = new Queue<BinaryReader>();
        var plans = new List<PlanNode>();
        foreach ((string group, Stream result) in _results!)
        {
            var reader = new BinaryReader(result);
            groups.Enqueue(reader);
            if (PartHeader.Read(reader, _context) is { } plan)
            {
                plan.Group = group;
                plans.Add(plan);
            }
        }

        _node?.SetGroups(plans);
        _context.ReportProgress();
        return groups;
    }
}
