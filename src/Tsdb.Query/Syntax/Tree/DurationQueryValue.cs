namespace Tsdb.Query.Syntax.Tree;

/// <summary>A value of the running query: <c>step()</c> or <c>range()</c>.</summary>
/// <param name="Span">The source span.</param>
/// <param name="IsStep">
/// True for <c>step()</c>, the interval between steps. False for <c>range()</c>, the time from the start to the requested end, which may be after the last
/// step. Both are 0 in an instant query.
/// </param>
internal sealed record DurationQueryValue(TextSpan Span, bool IsStep) : Duration(Span);
