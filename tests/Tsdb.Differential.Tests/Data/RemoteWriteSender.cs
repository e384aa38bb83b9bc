using System.Net.Http.Headers;
using Snappier;
using Tsdb.Testing.RemoteWrite;

namespace Tsdb.Differential.Tests.Data;

/// <summary>Sends series by remote write 1.0 in time slices, because Prometheus rejects out-of-order samples.</summary>
internal static class RemoteWriteSender
{
    private const long SliceMs = 600_000;

    /// <summary>Returns the messages that contain all samples of the series.</summary>
    public static IEnumerable<byte[]> MessagesOf(IReadOnlyList<DataSeries> series)
    {
        long endMs = series.Max(one => one.Samples[^1].TimestampMs);
        for (long startMs = DataSeries.StartSeconds * 1000; startMs <= endMs; startMs += SliceMs)
        {
            yield return Slice(series, startMs).Bytes;
        }
    }

    /// <summary>Sends each message to every server.</summary>
    public static async Task SendAsync(IEnumerable<byte[]> messages, params HttpClient[] servers)
    {
        foreach (byte[] message in messages)
        {
            byte[] body = Snappy.CompressToArray(message);
            foreach (HttpClient server in servers)
            {
                await SendAsync(body, server);
            }
        }
    }

    private static V1Message Slice(IEnumerable<DataSeries> series, long startMs)
    {
        var message = new V1Message();
        foreach (DataSeries one in series)
        {
            (long TimestampMs, double)[] samples = [.. one.Samples.Where(sample => sample.TimestampMs >= startMs && sample.TimestampMs < startMs + SliceMs)];
            if (samples.Length > 0)
            {
                message.Series(samples, [.. one.Labels.OrderBy(label => label.Name, StringComparer.Ordinal)]);
            }
        }

        return message;
    }

    private static async Task SendAsync(byte[] body, HttpClient server)
    {
        using var content = new ByteArrayContent(body);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/x-protobuf");
        content.Headers.ContentEncoding.Add("snappy");
        using HttpResponseMessage response = await server.PostAsync("/api/v1/write", content);
        Assert.That(response.IsSuccessStatusCode, Is.True, await response.Content.ReadAsStringAsync());
    }
}
