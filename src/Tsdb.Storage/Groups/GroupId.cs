using Tsdb.Model.Labels;

namespace Tsdb.Storage.Groups;

/// <summary>Identifies a pushed group.</summary>
/// <param name="Tenant">The name of its tenant.</param>
/// <param name="Key">Its grouping key: the labels in the path of its pushes.</param>
internal readonly record struct GroupId(string Tenant, LabelSet Key);
