using Tsdb.Embedded;
using Tsdb.Embedded.Forwarding;
using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Testing.Files;
using Tsdb.Testing.Forwarding;
using Tsdb.Testing.Processes;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>The user writes at a site, and reads its copy at a center. Only writes are forwarded, so other changes are made on both sides.</summary>
internal sealed class ForwardedDeployment : Deployment
{
    private readonly Node _site;
    private readonly Node _center;
    private (string Snapshot, Func<Caller, Task<string>> LastWrite)? _earlier; // of the center, if only writes have followed
    private bool _hasDeleted; // since the site has last saved its position

    public ForwardedDeployment(TemporaryDirectory directory, Tuning tuning)
        : base(directory)
    {
        _center = new ServerNode(directory["center"], tuning);
        _site = new ServerNode(directory["site"], tuning, Site.Flags(_center.Caller.Address));
        Nodes.AddRange(_site, _center);
    }

    public override async Task StartAsync()
    {
        await _center.StartAsync();
        await _center.Caller.RequireAsync(Request.Get("/-/ready"));
        await _site.StartAsync();
        await WaitUntilReadyAsync();
    }

    public override async Task<string> ChangeAsync(Func<Caller, Task<string>> change, bool onlyWrites)
    {
        if (!onlyWrites)
        {
            (_earlier, _hasDeleted) = (null, true);
            await change(await ReaderAsync());
            return await change(_site.Caller);
        }

        string snapshot = _earlier?.Snapshot ?? await SnapshotAsync(_center);
        string outcome = await change(_site.Caller);
        _earlier = outcome == Accepted ? (snapshot, change) : null; // a refused write may store a part, and cannot be relied on to send anything
        return outcome;
    }

    public override async Task<Caller> ReaderAsync()
    {
        await WaitForwardedAsync();
        return _center.Caller;
    }

    /// <summary>Restores the center to a time before the latest writes. The site notices that at its next write, for which it repeats the last one.</summary>
    public async Task RevertCenterAsync()
    {
        if (_earlier is (string snapshot, var lastWrite))
        {
            // Under the rules keep and reject, a repeated write may store nothing. The site would then notice only after a minute.
            long sent = (await WaitForwardedAsync()).SentValues;
            await lastWrite(_site.Caller);
            if ((await WaitForwardedAsync()).SentValues > sent)
            {
                await RestoreAsync(_center, snapshot);
                await lastWrite(_site.Caller);
            }
        }
    }

    /// <summary>Avoids a stated limit: after a crash, "what is still in the WAL may be sent nevertheless", even if it has been deleted.</summary>
    public override async Task RestartAsync(Node node, bool crashes)
    {
        await base.RestartAsync(node, crashes && !(node == _site && _hasDeleted));
        _hasDeleted &= node != _site;
    }

    public override async ValueTask DisposeAsync()
    {
        await _site.StopAsync(); // or it would wait for the center
        await base.DisposeAsync();
    }

    private async Task<ForwardingStatus> WaitForwardedAsync()
    {
        using var timeout = new CancellationTokenSource(Eventually.MaxWait);
        return await _site.Database.WaitForwardedAsync(timeout.Token);
    }
}
