using Tsdb.Monitoring.Http;

namespace Tsdb.Monitoring.Scraping;

/// <summary>Fails one scrape.</summary>
/// <param name="message">The target's last error.</param>
/// <param name="limit">The key of the limit that was exceeded; null for any other error.</param>
internal sealed class ScrapeException(string message, string? limit = null) : Exception(message)
{
    /// <summary>The <see cref="Limit"/> of a scrape that the server's memory, or the rate or storage limit of the tenant, rejects.</summary>
    public const string ServerLimit = "server";

    public string? Limit => limit;

    /// <summary>Describes an error that scraping does not expect.</summary>
    public static ScrapeException Of(Exception error) => error is OutOfMemoryException
        ? new ScrapeException("the server has too little memory for this response; add memory, or set body_size_limit or sample_limit", ServerLimit)
        : new ScrapeException($"the scrape failed with {error.GetType().Name}: {HttpErrors.Describe(error)}");
}
