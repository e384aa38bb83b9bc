using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Tsdb.AspNetCore.Json;

namespace Tsdb.Server.Tests.Json;

public sealed class JsonOutputTests
{
    [FsCheck.NUnit.Property(MaxTest = 500)]
    public async Task Text_AnyString_RoundTrips(FsCheck.NonNull<string> text)
    {
        // JSON text is Unicode, and lone surrogates cannot be encoded as UTF-8.
        string expected = System.Text.Encoding.UTF8.GetString(System.Text.Encoding.UTF8.GetBytes(text.Get));
        using JsonDocument read = JsonDocument.Parse(await WriteAsync(output => output.Text(text.Get)));
        Assert.That(read.RootElement.GetString(), Is.EqualTo(expected));
    }

    [Test]
    public async Task Text_LongerThanChunk_RoundTrips()
    {
        string text = string.Concat(Enumerable.Range(0, 20_000).Select(i => $"\"{i}\"\u0001ä\n"));
        using JsonDocument read = JsonDocument.Parse(await WriteAsync(output => output.Text(text)));
        Assert.That(read.RootElement.GetString(), Is.EqualTo(text));
    }

    [TestCase(0, "0")]
    [TestCase(1_700_000_000_000, "1700000000")]
    [TestCase(1_700_000_000_250, "1700000000.250")]
    [TestCase(1_700_000_000_001, "1700000000.001")]
    [TestCase(-500, "-0.500")]
    [TestCase(-1_500, "-1.500")]
    [TestCase(long.MaxValue, "9223372036854775.807")]
    [TestCase(long.MinValue, "-9223372036854775.808")]
    public async Task Timestamp_AnyMilliseconds_MatchesPrometheusFormat(long milliseconds, string text) =>
        Assert.That(System.Text.Encoding.UTF8.GetString(await WriteAsync(output => output.Timestamp(milliseconds))), Is.EqualTo(text));

    [Test]
    public async Task Point_ManyPoints_AreIntactAcrossChunks()
    {
        byte[] json = await WriteAsync(output =>
        {
            output.Raw("["u8);
            for (int i = 0; i < 10_000; i++)
            {
                output.Raw(i == 0 ? ""u8 : ","u8);
                output.Point("1700000000.250"u8, i + 0.5);
            }

            output.Raw("]"u8);
        });
        using JsonDocument read = JsonDocument.Parse(json);
        Assert.That(read.RootElement.GetArrayLength(), Is.EqualTo(10_000));
        Assert.That(read.RootElement[9_999][1].GetString(), Is.EqualTo("9999.5"));
    }

    [TestCase(100, 100L)]
    [TestCase(1_000_000, null)]
    public async Task End_SetsContentLengthUnlessAlreadyFlushed(int length, long? expected)
    {
        using var bytes = new MemoryStream();
        HttpResponse response = new DefaultHttpContext { Response = { Body = bytes } }.Response;
        var output = new JsonOutput(response);
        for (int written = 0; written < length; written += 100)
        {
            output.Raw(new byte[100]);
            await output.FlushIfLargeAsync(CancellationToken.None);
        }

        await output.EndAsync(CancellationToken.None);
        Assert.That((response.ContentLength, bytes.Length), Is.EqualTo((expected, (long)length)));
    }

    private static async Task<byte[]> WriteAsync(Action<JsonOutput> write)
    {
        using var bytes = new MemoryStream();
        var output = new JsonOutput(new DefaultHttpContext { Response = { Body = bytes } }.Response);
        write(output);
        await output.EndAsync(CancellationToken.None);
        return bytes.ToArray();
    }
}
