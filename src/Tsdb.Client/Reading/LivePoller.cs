using System.Net;
using System.Text.Json;
using Tsdb.Client.Transport;
using Tsdb.Model.Errors;

namespace Tsdb.Client.Reading;

/// <summary>Follows a live query by long polling, so that it gets the retries and failover of any request. Not thread-safe.</summary>
internal sealed class LivePoller(Connection connection, PromRequests requests, string query, TimeSpan step)
{
    private long? _lastId;

    /// <summary>Returns the results since the last call, which may be none. The first call returns the most recent step.</summary>
    /// <exception cref="TsdbRequestException">The query is invalid, or a step failed for a reason that would recur.</exception>
    /// <exception cref="UnavailableException">No node responded; the next call resumes.</exception>
    public async Task<List<TsdbResult>> PollAsync(CancellationToken cancellationToken)
    {
        ApiRequest request = requests.Poll(query, step, _lastId);
        return (await connection.SendAsync(request, cancellationToken).ConfigureAwait(false)).ReadJson(Read);
    }

    private List<TsdbResult> Read(JsonElement root)
    {
        var results = new List<TsdbResult>();
        foreach (JsonElement message in root.GetProperty("data").EnumerateArray())
        {
            _lastId = message.TryGetProperty("id", out JsonElement id) ? id.GetInt64() : _lastId;
            if (!message.TryGetProperty("errorType", out JsonElement type))
            {
                results.Add(PromJson.Result(message, []));
            }
            else if (type.GetString() is not ("unavailable" or "canceled"))
            {
                throw new TsdbRequestException(message.GetProperty("error").GetString()!, HttpStatusCode.OK, type.GetString());
            }
        }

        return results;
    }
}
