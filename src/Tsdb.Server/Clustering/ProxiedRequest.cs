using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Forwarding;
using Tsdb.Server.Clustering.Forwarding;

namespace Tsdb.Server.Clustering;

/// <summary>A client request across its attempts, each of which reads the body from the start. Not thread-safe.</summary>
internal sealed class ProxiedRequest : IDisposable
{
    private static readonly TimeSpan FailoverTimeout = TimeSpan.FromSeconds(9); // many clients time out after 10 s

    private readonly HttpContext _context;
    private readonly TimeProvider _time;
    private readonly IHttpMaxRequestBodySizeFeature? _clientLimit;
    private readonly long? _maxBodyBytes;
    private readonly ReplayBuffer _replay;
    private readonly ReplayableBody _body;
    private bool _isFirstAttempt = true;
    private long? _waitingSince; // set at the first failover error

    /// <summary>Takes ownership of the request body.</summary>
    /// <param name="context">The request.</param>
    /// <param name="budget">Provides the memory for the replay buffer.</param>
    /// <param name="maxReplayBytes">The largest body that can be replayed.</param>
    /// <param name="time">The clock.</param>
    public ProxiedRequest(HttpContext context, RequestBudget budget, long maxReplayBytes, TimeProvider time)
    {
        _context = context;
        _time = time;
        _clientLimit = context.Features.Get<IHttpMaxRequestBodySizeFeature>();
        _maxBodyBytes = _clientLimit?.MaxRequestBodySize;
        PipeReader source = OpenBody(context);
        _replay = new ReplayBuffer(budget, context.Request.ContentLength > maxReplayBytes ? 0 : maxReplayBytes);
        _body = new ReplayableBody(source, _replay, RequestMemory.Of(context), time);
        context.Features.Set(new ReceiveTime(ReceiveTime.NsOf(context, time)));
    }

    /// <summary>Returns true if there is time for another attempt, the body can be replayed, and the client has received nothing.</summary>
    /// <remarks>
    /// Called after each failover error. The timeout runs from the last read before the first error: the upload does not count, but a wait for replicas does.
    /// </remarks>
    public bool CanRetry() => _body.CanReplay && _time.GetElapsedTime(_waitingSince ??= _body.LastReadAt) < FailoverTimeout
        && !_context.Response.HasStarted && _context.Response.BodyWriter is not { CanGetUnflushedBytes: true, UnflushedBytes: > 0 };

    /// <summary>Makes an attempt on this node.</summary>
    public async Task ServeAsync(RequestDelegate local)
    {
        SuppliedBody? replayed = null;
        if (_isFirstAttempt)
        {
            // Fast path: read the connection's buffers directly.
            _context.Request.Body = _body.AsStream(leaveOpen: true);
            _context.Features.Set<IRequestBodyPipeFeature>(_body);
        }
        else
        {
            LiftSizeLimit();
            replayed = new SuppliedBody(_context.Features, _body.ReadFromStartAsync(), _maxBodyBytes);
        }

        _isFirstAttempt = false;
        try
        {
            await local(_context);
        }
        finally
        {
            await (replayed?.ReleaseAsync() ?? ValueTask.CompletedTask);
            _body.EndAttempt();
        }
    }

    /// <summary>Makes an attempt on another node.</summary>
    public Task ForwardAsync(RequestForwarder forwarder, Uri primary, Func<bool> isReplaced)
    {
        LiftSizeLimit();
        _isFirstAttempt = false;
        var response = new ClientResponse(_context.Response, CanRetry);
        return forwarder.SendAsync(primary, RequestHead.Of(_context), _body.ReadFromStartAsync(), response, isReplaced, _context.RequestAborted);
    }

    /// <inheritdoc/>
    public void Dispose() => _replay.Dispose();

    private static PipeReader OpenBody(HttpContext context)
    {
        if (context.Features.Get<IFormFeature>()?.Form is not { } form)
        {
            return RequestHead.HasBody(context) ? new ArrivingBody(context) : PipeReader.Create(ReadOnlySequence<byte>.Empty);
        }

        // An endpoint had to read the form to learn that the request needs the primary.
        byte[] text = System.Text.Encoding.ASCII.GetBytes(QueryString.Create(form).ToString().TrimStart('?'));
        context.Request.ContentType = "application/x-www-form-urlencoded";
        context.Request.ContentLength = text.Length;
        return PipeReader.Create(new ReadOnlySequence<byte>(text));
    }

    // The endpoint that reads the replayed body enforces its own limit.
    private void LiftSizeLimit()
    {
        if (_clientLimit is { IsReadOnly: false })
        {
            _clientLimit.MaxRequestBodySize = null;
        }
    }
}
