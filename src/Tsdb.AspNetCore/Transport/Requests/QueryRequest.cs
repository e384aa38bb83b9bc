using System.Globalization;
using Tsdb.Embedded.Configuration;
using Tsdb.Query;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Parameters shared by instant and range queries.</summary>
internal static class QueryRequest
{
    /// <summary>Reads limit, timeout and lookback.</summary>
    /// <exception cref="RequestException">A parameter is invalid.</exception>
    public static QueryParameters Parameters(RequestParameters parameters)
    {
        int limit = parameters.Limit();
        TimeSpan? timeout = Timeout(parameters);
        TimeSpan? lookback = parameters.Duration("lookback_delta");
        return new QueryParameters
        {
            Limit = limit == int.MaxValue ? 0 : limit,
            Timeout = timeout,
            Lookback = lookback > TimeSpan.Zero ? lookback : null,
        };
    }

    /// <summary>Reads the timeout; null if the request has none.</summary>
    /// <exception cref="RequestException">The parameter is invalid.</exception>
    public static TimeSpan? Timeout(RequestParameters parameters) => parameters.Duration("timeout") is var timeout && timeout < TimeSpan.Zero
        ? TimeSpan.Zero
        : timeout;

    /// <summary>Reads the steps of a range query.</summary>
    /// <exception cref="RequestException">A time is missing or invalid, or the steps exceed the points limit.</exception>
    public static (long StartMs, long EndMs, long StepMs) Grid(RequestParameters parameters, int maxPoints)
    {
        long startMs = parameters.Time("start");
        long endMs = parameters.Time("end");
        if (endMs < startMs)
        {
            throw RequestException.InvalidParameter("end", "end timestamp must not be before start time");
        }

        long stepMs = (long)parameters.RequiredDuration("step").TotalMilliseconds;
        if (stepMs <= 0)
        {
            throw RequestException.InvalidParameter(
                "step", "zero or negative query resolution step widths are not accepted. Try a positive integer");
        }

        // As unsigned numbers, the difference of any two times fits.
        ulong steps = unchecked((ulong)(endMs - startMs)) / (ulong)stepMs;
        return steps <= (ulong)maxPoints ? (startMs, endMs, stepMs) : throw new RequestException(
            StatusCodes.Status400BadRequest,
            $"exceeded maximum resolution of {maxPoints.ToString("N0", CultureInfo.InvariantCulture)} points per timeseries. Try " +
            $"decreasing the query resolution (?step=XX) (setting {QuerySettings.MaxPointsPerSeries.Key})");
    }

    /// <summary>Whether the result may omit corrupt or unavailable data. Flight SQL clients, which cannot add a parameter, send a header.</summary>
    /// <exception cref="RequestException">The parameter is invalid.</exception>
    public static bool AllowsPartial(HttpContext context, QueryEngineOptions options) =>
        (RequestParameters.Of(context).Find("partial") ?? context.Request.Headers["partial"].FirstOrDefault()) switch
        {
            null => options.AllowPartialResults,
            "allow" => true,
            "deny" => false,
            string other => throw RequestException.InvalidParameter("partial", $"expected allow or deny, got \"{other}\""),
        };

    /// <summary>Whether the response should include query statistics.</summary>
    public static bool WantsStatistics(RequestParameters parameters) => parameters.Find("stats") is not null;

    /// <summary>Returns the time of an instant query.</summary>
    public static long InstantMs(RequestParameters parameters, TimeProvider clock) => parameters.Time("time", clock.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Whether every step must be evaluated. Statistics describe a full evaluation, so they bypass the result cache too.</summary>
    public static bool BypassesCache(RequestParameters parameters, HttpRequest request) =>
        parameters.Find("nocache") is not (null or "0" or "false")
        || WantsStatistics(parameters)
        || (request.Headers.CacheControl.Count > 0 && request.GetTypedHeaders().CacheControl is { NoStore: true } or { NoCache: true });
}

/// <summary>The HTTP methods of the read endpoints.</summary>
internal static class ReadMethods
{
    /// <summary>GET, and POST with a form for parameters too long for a URL.</summary>
    public static IEnumerable<string> GetAndPost { get; } = [HttpMethods.Get, HttpMethods.Post];
}
