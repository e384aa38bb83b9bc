namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>
/// A request feature for a parameter that was used before the body was read. A form that contains it is rejected, because it would be ignored.
/// </summary>
/// <param name="Name">The parameter.</param>
internal sealed record UrlOnlyParameter(string Name);
