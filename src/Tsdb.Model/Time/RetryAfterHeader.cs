namespace Tsdb.Model.Time;

/// <summary>The HTTP header <c>Retry-After</c>, which is a number of seconds or a date.</summary>
internal static class RetryAfterHeader
{
    /// <summary>Returns the delay that a response asks for, which is negative for a past date; null if it asks for none.</summary>
    public static TimeSpan? Read(HttpResponseMessage response, DateTimeOffset now) =>
        response.Headers.RetryAfter is { } header ? header.Delta ?? header.Date - now : null;
}
