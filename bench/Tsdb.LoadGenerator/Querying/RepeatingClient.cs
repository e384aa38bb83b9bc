using System.Text;

namespace Tsdb.LoadGenerator.Querying;

/// <summary>Repeats one query on a dedicated connection, 1 s after each response, regardless of its status.</summary>
internal sealed class RepeatingClient(Uri server, RepeatedQuery query)
{
    private const int ToldBytes = 200;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Runs until canceled, abandoning any request in flight.</summary>
    /// <param name="tell">Called after each request with the status (0 if it failed), the duration and the start of the response body.</param>
    /// <param name="stop">Ends the run.</param>
    public async Task RunAsync(Action<int, TimeSpan, string> tell, CancellationToken stop)
    {
        using var client = new HttpClient { Timeout = Timeout.InfiniteTimeSpan };
        byte[] beginning = new byte[ToldBytes];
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
                length = await body.ReadAtLeastAsync(beginning, ToldBytes, throwOnEndOfStream: false, stop);
                await body.CopyToAsync(Stream.Null, stop);
                status = (int)response.StatusCode;
            }
            catch (Exception failure) when (failure is OperationCanceledException or HttpRequestException or IOException)
            {
                status = 0;
            }

            tell(status, TimeProvider.System.GetElapsedTime(start), Encoding.UTF8.GetString(beginning, 0, length).ReplaceLineEndings(" "));
            await Task.Delay(Pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
