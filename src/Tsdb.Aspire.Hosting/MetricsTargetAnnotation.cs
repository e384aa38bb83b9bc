using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>Overrides where a resource sends its metrics.</summary>
/// <param name="Server">The server; null to leave them with the Aspire dashboard.</param>
internal sealed record MetricsTargetAnnotation(TsdbResource? Server) : IResourceAnnotation;
