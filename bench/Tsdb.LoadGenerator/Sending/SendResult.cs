namespace Tsdb.LoadGenerator.Sending;

/// <summary>Statistics of a load run. Not thread-safe: use one per connection and merge them.</summary>
internal sealed class SendResult
{
    /// <summary>Request latencies, from the first byte sent to the end of the response.</summary>
    public LatencyHistogram Latencies { get; } = new();

    /// <summary>Response counts by status code.</summary>
    public SortedDictionary<int, long> Statuses { get; } = [];

    /// <summary>Samples in requests that returned 2xx.</summary>
    public long AcceptedSamples { get; set; }

    /// <summary>Body bytes in requests that returned 2xx.</summary>
    public long AcceptedBytes { get; set; }

    /// <summary>The body of the first error response, or empty.</summary>
    public string FirstError { get; set; } = "";

    public void Merge(SendResult other)
    {
        Latencies.Merge(other.Latencies);
        AcceptedSamples += other.AcceptedSamples;
        AcceptedBytes += other.AcceptedBytes;
        FirstError = FirstError.Length > 0 ? FirstError : other.FirstError;
        foreach ((int status, long count) in other.Statuses)
        {
            Statuses[status] = Statuses.GetValueOrDefault(status) + count;
        }
    }
}
