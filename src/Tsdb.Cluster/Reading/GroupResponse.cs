using System.Threading.Channels;
using Grpc.Core;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;

namespace Tsdb.Cluster.Reading;

/// <summary>The response of one member of a shard group to a read. Disposing it cancels the call, unless a read point shares that. Not thread-safe.</summary>
internal sealed class GroupResponse : IDisposable
{
    private const int LongPartBytes = ReadMessages.PartBytes / 2; // a smaller first part is usually the only one
    private const int PartsInMemory = 3; // being read, queued, and being built or received

    private readonly GroupContext _context;
    private readonly Member _member;
    private readonly ReadingNotes? _notes;
    private readonly CancellationToken _caller;
    private readonly CancellationTokenSource _ended;
    private readonly AsyncServerStreamingCall<ShardReadPart>? _call; // null if the member is this node
    private readonly IAsyncEnumerator<ShardReadPart> _parts;
    private ShardReadPart? _first; // until it is read
    private Action? _releaseReadAhead;
    private int _users = 1; // counted atomically
    private bool _isComplete;
    private bool _isDisposed;

    /// <summary>Starts the read.</summary>
    /// <param name="context">This member.</param>
    /// <param name="local">Serves it if the member is this node.</param>
    /// <param name="group">The group.</param>
    /// <param name="member">One of its members.</param>
    /// <param name="request">The request.</param>
    /// <param name="notes">Receives the warnings and infos of the parts that are read.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public GroupResponse(
        GroupContext context, GroupReader local, GroupView group, Member member, ShardRead request, ReadingNotes? notes, CancellationToken cancellationToken)
    {
        (_context, Group, _member, _notes, _caller) = (context, group.Group, member, notes, cancellationToken);
        _ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (context.IsSelf(member))
        {
            var channel = Channel.CreateBounded<ShardReadPart>(1);
            _ = ReadLocallyAsync(local, request, channel.Writer, _ended.Token);
            _parts = channel.Reader.ReadAllAsync(CancellationToken.None).GetAsyncEnumerator(_ended.Token);
        }
        else
        {
            context.CountSent("query", request.CalculateSize());
            _call = context.ClientOf(member).Read(request, cancellationToken: _ended.Token);
            _parts = _call.ResponseStream.ReadAllAsync(CancellationToken.None).GetAsyncEnumerator(CancellationToken.None);
        }
    }

    public ShardGroup Group { get; }

    /// <summary>The number of series that the group expects to return at most.</summary>
    public int CountEstimate { get; private set; }

    /// <summary>Waits for the first part, and returns its failure, if it has one.</summary>
    /// <exception cref="RpcException">The call failed.</exception>
    public async Task<ShardFailure?> OpenAsync()
    {
        _first = await _parts.MoveNextAsync().ConfigureAwait(false) ? _parts.Current : throw new RpcException(new Status(StatusCode.Internal, "No response."));
        CountEstimate = _first.CountEstimate;
        return _first.Failure;
    }

    /// <summary>Reports the bytes that a long response buffers while it is not read, and their negative on disposal. Call it before the first read.</summary>
    public void ReportReadAhead(Action<long> report)
    {
        if (_first!.CalculateSize() < LongPartBytes)
        {
            return;
        }

        long bytes = (PartsInMemory * ReadMessages.PartBytes) + (_call is null ? 0 : MessageLimits.WindowBytes);
        report(bytes);
        _releaseReadAhead = () => report(-bytes);
    }

    /// <summary>Blocks for the next part; null after the last.</summary>
    /// <exception cref="TsdbException">The read failed after it had begun.</exception>
    public ShardReadPart? Next()
    {
        if (_isComplete)
        {
            return null;
        }

        try
        {
            ShardReadPart? part = Interlocked.Exchange(ref _first, null) ?? (_parts.MoveNextAsync().AsTask().GetAwaiter().GetResult() ? _parts.Current : null);
            if (part?.Failure?.ToException(_context, Group.Name) is { } error)
            {
                throw error is GroupDownException ? Interrupted(error.Message) : error;
            }

            part?.Warnings.ToList().ForEach(warning => _notes?.Warn(warning));
            part?.Infos.ToList().ForEach(info => _notes?.Inform(info));
            _isComplete = part?.IsEnd == true;
            return _isComplete ? null : part;
        }
        catch (RpcException failure)
        {
            _caller.ThrowIfCancellationRequested();
            throw Interrupted(CallFailure.Describe(_member.Url, failure));
        }
    }

    /// <summary>Blocks for each remaining part.</summary>
    public IEnumerable<ShardReadPart> ReadAll()
    {
        while (Next() is { } part)
        {
            yield return part;
        }
    }

    /// <summary>Keeps the call open until <see cref="Release"/> is called too.</summary>
    public void Share() => Interlocked.Increment(ref _users);

    /// <summary>Cancels the call if nothing else shares it.</summary>
    public void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            _ended.Cancel();
            _call?.Dispose();
            _ended.Dispose();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Interlocked.Exchange(ref _releaseReadAhead, null)?.Invoke();
        if (!Interlocked.Exchange(ref _isDisposed, true))
        {
            Release();
        }
    }

    private static async Task ReadLocallyAsync(GroupReader local, ShardRead request, ChannelWriter<ShardReadPart> parts, CancellationToken cancellationToken)
    {
        try
        {
            await local.ReadAsync(request, part => parts.WriteAsync(part, cancellationToken).AsTask(), cancellationToken).ConfigureAwait(false);
            parts.Complete();
        }
        catch (Exception error)
        {
            parts.Complete(error);
        }
    }

    private UnavailableException Interrupted(string reason) =>
        new($"The read from shard group {Group.Name} was interrupted: {reason}", TimeSpan.FromSeconds(1));
}
