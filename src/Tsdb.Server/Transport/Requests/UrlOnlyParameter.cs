namespace Tsdb.Server.Transport.Requests;

/// <summary>Feature of a request: a parameter was acted on before the body was read. A form that has it is refused, as it would be passed over.</summary>
/// <param name="Name">The parameter.</param>
internal sealed record UrlOnlyParameter(string Name);
