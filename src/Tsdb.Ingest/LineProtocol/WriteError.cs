using System.ComponentModel;

namespace Tsdb.Ingest;

/// <summary>A rejected line of a write request.</summary>
/// <param name="Line">The line's number in the body, 1-based, counting every line feed.</param>
/// <param name="Text">The line's text, truncated if long.</param>
/// <param name="Reason">The error and its position, as a sentence fragment.</param>
[Description("A rejected line of a write request.")]
public sealed record WriteError(
    [property: Description("The line's number in the body, 1-based, counting every line feed.")] long Line,
    [property: Description("The line's text, truncated if long.")] string Text,
    [property: Description("The error and its position, as a sentence fragment.")] string Reason);
