using System.IO.Compression;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Transport.Requests;

public sealed class SpillDirectoryTests
{
    [TestCase(false, 204)]
    [TestCase(true, 400)]
    public async Task Write_LargeGzipWithoutTemporaryDirectory_IsStoredUnlessDamaged(bool isDamaged, int status)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Http:MaxTotalRequestBytes", "8MiB")); // a body above 256 KiB waits in a file
        server.Services.GetRequiredService<RequestBudget>().TemporaryDirectory = Path.Combine(server.DataDirectory, "missing");
        using var body = new MemoryStream();
        await using (var lines = new StreamWriter(new GZipStream(body, CompressionLevel.NoCompression)))
        {
            await lines.WriteAsync(string.Concat(Enumerable.Range(1, 50).Select(time => $"scan image=\"{new string('a', 20_000)}\" {time}\n")));
        }

        byte[] bytes = body.ToArray();
        bytes[^100] ^= (byte)(isDamaged ? 2 : 0);

        Response response = await server.WriteAsync("/write?precision=s", bytes, "gzip");

        string stored = (await server.GetAsync("/query?db=tsdb&q=SELECT count(image) FROM scan")).Text;
        Assert.That(response.Status, Is.EqualTo(status), response.Text);
        Assert.That(stored, isDamaged ? Does.Not.Contain("values") : Does.Contain(",50]"));
    }

    [Test]
    public void For_EachDirectory_IsUsedOnlyIfItIsWritable()
    {
        using var temporary = new TemporaryDirectory();
        using var data = new TemporaryDirectory();

        Assert.That(SpillDirectory.For(1, temporary.Path, data.Path), Is.EqualTo(temporary.Path));
        Assert.That(SpillDirectory.For(long.MaxValue, temporary.Path, data["missing"]), Is.EqualTo(temporary.Path));
        Assert.That(() => SpillDirectory.For(1, temporary["missing"], data["missing"]), Throws.TypeOf<UnavailableException>());
    }
}
