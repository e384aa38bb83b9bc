using Tsdb.Model.Placement;
using Tsdb.Model.Schema;

namespace Tsdb.Storage.Schema;

/// <summary>A change to the schema catalog of a tenant.</summary>
internal readonly record struct SchemaEdit(TenantId Tenant, SchemaChange Change);
