using Tsdb.Embedded;
using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>A program with a data directory, which runs in this process and can be started again.</summary>
internal abstract class Node(string directory)
{
    private FaultyFileSystem? _files; // while it runs

    /// <summary>Where its next start finds the data.</summary>
    public string Directory { get; set; } = directory;

    public abstract Caller Caller { get; }

    public abstract TimeSeriesDatabase Database { get; }

    /// <summary>Returns when it listens, which for a member of a cluster may be before it serves.</summary>
    public Task StartAsync() => StartAsync(_files = new FaultyFileSystem(PhysicalFileSystem.Instance));

    public async Task StopAsync()
    {
        if (_files is not null)
        {
            _files = null;
            await CloseAsync();
        }
    }

    /// <summary>Stops it without its disk, which leaves the files as a kill does.</summary>
    public async Task CrashAsync()
    {
        _files!.BeforeCall = (call, path) => throw FaultyFileSystem.InjectedError(call, path);
        await StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    protected abstract Task StartAsync(IFileSystem files);

    protected abstract Task CloseAsync();
}
