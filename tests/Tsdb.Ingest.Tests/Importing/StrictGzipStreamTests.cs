using System.IO.Compression;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Tests.Importing;

public sealed class StrictGzipStreamTests
{
    // This process has the runtime's own check, which would report truncation first. A second member also ends with the wrong length.
    [Test]
    public async Task Read_TrailerWithAnotherLength_Fails()
    {
        using var compressed = new MemoryStream();
        await using (var gzip = new GZipStream(compressed, CompressionMode.Compress))
        {
            await gzip.WriteAsync(new byte[70_000]);
        }

        byte[] member = compressed.ToArray();
        Assert.That(await CountAsync(member), Is.EqualTo(70_000));
        await Assert.ThatAsync(() => CountAsync([.. member, .. member]), Throws.InstanceOf<InvalidDataException>().With.Message.Contain("truncated"));
    }

    private static async Task<int> CountAsync(byte[] body)
    {
        await using var stream = new StrictGzipStream(new MemoryStream(body)) { ChecksLength = true };
        return await stream.ReadAtLeastAsync(new byte[200_000], 200_000, throwOnEndOfStream: false);
    }
}
