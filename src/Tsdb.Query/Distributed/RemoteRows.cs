using Tsdb.Query.Evaluation;
using Tsdb.Query.Results;

namespace Tsdb.Query.Distributed;

/// <summary>Runs a part in all shard groups, and reads their rows in group order. Not thread-safe.</summary>
/// <remarks>
/// When its first row is needed, the next parts of the query start too, so that a query waits for one round trip instead of one per part. They get little
/// memory (<see cref="PartRequest.IsEarly"/>), and one that fails runs again in its turn, so the limits and errors are those of sequential evaluation.
/// </remarks>
internal sealed class RemoteRows : IUnreadPart
{
    /// <summary>The maximum number of parts of a query that have started before they are needed.</summary>
    public const int MaxEarlyParts = 16;

    private readonly QueryContext _context;
    private readonly IRemoteParts _remote;
    private readonly PartRequest _request;
    private readonly PlanNode? _node;
    private PartCall? _call;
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
        using var call = new PartCall(_context, _remote, _request with { IsExecuted = false });
        ReadHeaders(call);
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
    public void StartEarly() => _call ??= Start(isEarly: true);

    /// <inheritdoc/>
    public void Dispose()
    {
        _context.UnreadParts.Remove(this);
        _call?.Dispose();
        (_call, _groups) = (null, null);
    }

    private Queue<BinaryReader> Run()
    {
        bool isEarly = _call is not null;
        _context.UnreadParts.Remove(this);
        _call ??= Start(isEarly: false);
        foreach (IUnreadPart next in _context.UnreadParts.Take(MaxEarlyParts))
        {
            next.StartEarly();
        }

        if (isEarly && !_call.Succeeds())
        {
            Dispose();
            _call = Start(isEarly: false);
        }

        return ReadHeaders(_call);
    }

    private PartCall Start(bool isEarly) => new(_context, _remote, _request with { KeptLabels = KeptLabels, IsEarly = isEarly });

    private Queue<BinaryReader> ReadHeaders(PartCall call)
    {
        var groups = new Queue<BinaryReader>();
        var plans = new List<PlanNode>();
        foreach ((string group, Stream result) in call.Wait())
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
