using System.Text;

namespace Tsdb.LoadGenerator.Querying;

/// <summary>Repeats one query on a dedicated connection, 1 s after each response, regardless of its status.</summary>
internal sealed class RepeatingClient(Uri server, RepeatedQuery query)
{
    private const int BodyPrefixBytes = 200;
    private static readonly TimeSpan RequestDelay = TimeSpan.FromSeconds(1);

    /// <summary>Runs until canceled, abandoning any request in flight.</summary>
    /// <param name="report">Called after each request with the status (0 if it failed), the duration and the start of the response body.</param>
    /// <param name="stop">Ends the run.</param>
    public async Task RunAsync(Action<int, TimeSpan, string> report, CancellationToken stop)
    {
        using var client = new HttpClient { Timeout = Timeout.InfiniteTimeSpan };
        byte[] bodyPrefix = new byte[BodyPrefixBytes];
        while (!stop.IsCancellationRequested)
        {
            long start = TimeProvider.System.GetTimestamp();
            int status = 0, length = 0;
            try
            {
                using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(server, $"api/v1/{query.Endpoint}"))
                {
                    Content = new FormUrlEncodedContent(query.Parameters),
                };
                using HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
                await using Stream body = await response.Content.ReadAsStreamAsync(stop);
                length = await body.ReadAtLeastAsync(bodyPrefix, BodyPrefixBytes, throwOnEndOfStream: false, stop);
                await body.CopyToAsync(Stream.Null, stop);
                status = (int)response.StatusCode;
            }
            catch (Exception failure) when (failure is OperationCanceledException or HttpRequestException or IOException)
            {
                status = 0;
            }

            report(status, TimeProvider.System.GetElapsedTime(start), Encoding.UTF8.GetString(bodyPrefix, 0, length).ReplaceLineEndings(" "));
            await Task.Delay(RequestDelay, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
