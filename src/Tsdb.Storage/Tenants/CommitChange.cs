namespace Tsdb.Storage.Tenants;

/// <summary>Runs a change of the schema catalog or the database names, and completes when it is durable, also on the in-sync replicas.</summary>
/// <exception cref="Model.Errors.UnavailableException">This node accepts no writes, or the change could not be made durable.</exception>
internal delegate ValueTask CommitChange(Action change, CancellationToken cancellationToken);
