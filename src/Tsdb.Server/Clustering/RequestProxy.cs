using System.Runtime.CompilerServices;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Sharding;
using Tsdb.Model.Errors;
using Tsdb.Server.Configuration;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Clustering;

/// <summary>Serves a request on the primary, locally or by forwarding, and retries it across a failover. Safe for concurrent use.</summary>
/// <remarks>Only the node that the client called retries. Writes are idempotent, so an attempt whose outcome is unknown may be repeated.</remarks>
internal sealed class RequestProxy(NodeRuntime runtime, ServerOptions options, RequestBudget budget, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    // A lower limit on the primary, which needs the memory to serve the request and rarely retries.
    private readonly long _maxReplayBytesAtPrimary = Math.Min(4 << 20, budget.LimitBytes / 16);
    private readonly long _maxReplayBytes = Math.Min(64 << 20, budget.LimitBytes / 4);

    /// <inheritdoc cref="AspNetCore.Hosting.IClusterView.ServeAtPrimaryAsync"/>
    public Task ServeAsync(HttpContext context, RequestDelegate local)
    {
        if (!options.Cluster.IsMember)
        {
            _ = runtime.Role.Primary; // a standby neither forwards nor fails over
            return local(context);
        }

        return context.Features.Get<ForwardedFeature>() is { } forwarded ? ServeForwardedAsync(context, local, forwarded)
            : RouterOf(context) is { CanRoute: true } ? local(context) // the router retries by itself, so the body need not be kept
            : ServeClientAsync(context, local);
    }

    // A primary whose disk is full, missing or failing resigns.
    private static bool IsFailover(Exception error) =>
        error is UnavailableException unavailable && (unavailable.IsFailover || unavailable.NeedsRestart || unavailable.InnerException is IOException);

    // The replicas of a replaced primary acknowledge none of its writes. But a deletion that finds nothing writes nothing, and would succeed there although
    // the successor has the data. A router confirms its deletions itself.
    private static bool MayChangeNothing(HttpContext context)
    {
        (RoutePolicy policy, string method) = (RoutePolicy.Of(context), context.Request.Method);
        bool isStatement = policy.Forwarding == RouteForwarding.ToDataNode;
        bool isWrite = policy.Permission == AccessRights.Write && HttpMethods.IsPost(method);
        return isStatement || !(isWrite || HttpMethods.IsGet(method));
    }

    // Null if the request must be served by the one primary.
    private ShardRouter? RouterOf(HttpContext context) =>
        runtime.Router is { } router && RoutePolicy.Of(context).Forwarding != RouteForwarding.ToHomePrimary ? router : null;

    // Null for this node.
    private Uri? TargetOf(HttpContext context) => RouterOf(context) is not { } router ? runtime.Role.Primary : router.CanRoute ? null : router.NextDataNode();

    private async Task ServeForwardedAsync(HttpContext context, RequestDelegate local, ForwardedFeature forwarded)
    {
        try
        {
            await (TargetOf(context) is null
                ? ServeCountedAsync(context, local)
                : throw new UnavailableException("This server is no longer the primary.", TimeSpan.FromSeconds(1)) { IsFailover = true });
        }
        catch (Exception error) when (IsFailover(error))
        {
            forwarded.IsFailover = true;
            throw;
        }
    }

    private async Task ServeClientAsync(HttpContext context, RequestDelegate local)
    {
        using var request = new ProxiedRequest(context, budget, runtime.AcceptsWrites ? _maxReplayBytesAtPrimary : _maxReplayBytes, time);
        while (true)
        {
            try
            {
                await (TargetOf(context) is { } target
                    ? ForwardAsync(request, target, RouterOf(context))
                    : request.ServeAsync(attempt => ServeCountedAsync(attempt, local)));
                return;
            }
            catch (Exception error) when (IsFailover(error))
            {
                // Not in the exception filter, which may run before the attempt has ended its reads.
                if (!request.CanRetry() || (RouterOf(context) is null && runtime.Router is { IsHomeDown: true }))
                {
                    throw;
                }
            }

            context.Response.Clear();
            await Task.Delay(RetryDelay, time, context.RequestAborted);
        }
    }

    private Task ForwardAsync(ProxiedRequest request, Uri target, ShardRouter? router) => router is null && runtime.Router?.FindOutageAt(target) is { } outage
        ? throw outage
        : request.ForwardAsync(
            runtime.Node.Forwarder, target, () => router?.IsDown(target) ?? (IsReplaced(target) || runtime.Router?.FindOutageAt(target) is not null));

    // Samples are added to the tenant's usage when the attempt ends. After a failover, the retry adds them instead.
    private async Task ServeCountedAsync(HttpContext context, RequestDelegate local)
    {
        Tenant? tenant = RoutePolicy.Of(context).Permission == AccessRights.Write ? context.Tenant() : null;
        StrongBox<long>? samples = tenant?.DeferSampleCount();
        try
        {
            if (RouterOf(context) is null && MayChangeNothing(context))
            {
                await runtime.Role.ConfirmPrimaryAsync(context.RequestAborted);
            }

            await local(context);
        }
        catch (Exception error) when (IsFailover(error) || (error is OperationCanceledException && IsReplaced(primary: null)))
        {
            samples = null;
            throw;
        }
        finally
        {
            tenant?.Count(new Usage(samples?.Value ?? 0, Queries: 0, TimeSpan.Zero));
        }
    }

    // A null primary means this node.
    private bool IsReplaced(Uri? primary)
    {
        try
        {
            return runtime.Role.Primary != primary;
        }
        catch (UnavailableException)
        {
            return false; // there is no successor yet
        }
    }
}
