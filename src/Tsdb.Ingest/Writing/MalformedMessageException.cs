using Tsdb.Model.Errors;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>A request body is invalid for its format. Maps to HTTP 400; not retryable.</summary>
/// <param name="message">What is wrong and where, in a sentence.</param>
public sealed class MalformedMessageException(string message) : TsdbException(message);
