using Tsdb.Monitoring.RemoteWrite;
using Tsdb.Storage.Sending;
using Tsdb.Testing.Files;

namespace Tsdb.Monitoring.Tests.RemoteWrite;

public sealed class PositionFileTests
{
    [Test]
    public void Decode_DocumentedExample_RoundTrips()
    {
        byte[] golden = System.Text.Encoding.UTF8.GetBytes(FormatDocument.Fenced("```json REMOTE_WRITE\n"));

        Dictionary<string, SendPosition> positions = PositionFile.Decode(golden, "example");

        Assert.That((positions["central"].TimeNs, positions["central"].Shards?.Count), Is.EqualTo((1_700_000_000_000_000_000, 512)));
        Assert.That(PositionFile.Encode(positions), Is.EqualTo(golden));
    }

    [Test]
    public void Decode_Version1_HasThePositionsOfTheExample()
    {
        byte[] first = File.ReadAllBytes(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Monitoring.Tests", "RemoteWrite", "remote-write-1.json"));

        byte[] written = PositionFile.Encode(PositionFile.Decode(first, "example"));

        Assert.That(System.Text.Encoding.UTF8.GetString(written), Is.EqualTo(FormatDocument.Fenced("```json REMOTE_WRITE\n")));
    }
}
