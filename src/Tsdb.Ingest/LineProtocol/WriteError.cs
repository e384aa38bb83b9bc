namespace Tsdb.Ingest;

/// <summary>A rejected line of a write request.</summary>
/// <param name="Line">The line's number in the body, 1-based, counting every line feed.</param>
/// <param name="Text">The line's text, truncated if long.</param>
/// <param name="Reason">The error and its position, as a sentence fragment.</param>
public sealed record WriteError(long Line, string Text, string Reason);
