using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Testing.Files;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>The user changes a server, and opens its directory for each question.</summary>
internal sealed class ReadOnlyDeployment : Deployment
{
    private readonly LibraryNode _reader;

    public ReadOnlyDeployment(TemporaryDirectory directory, Tuning tuning)
        : base(directory)
    {
        Nodes.Add(new ServerNode(directory["data"], tuning));
        _reader = new LibraryNode(directory["data"], tuning, isReadOnly: true);
    }

    public override async Task<Caller> ReaderAsync()
    {
        await _reader.StopAsync();
        _reader.Directory = Nodes[0].Directory;
        await _reader.StartAsync();
        return _reader.Caller;
    }

    public override async ValueTask DisposeAsync()
    {
        await _reader.StopAsync();
        await base.DisposeAsync();
    }
}
