using Tsdb.Model.Placement;
using Tsdb.Model.Samples;

namespace Tsdb.Storage.Head.Shards;

/// <summary>What the parts of one batch have in common.</summary>
/// <param name="Tenant">The tenant of its WAL records.</param>
/// <param name="Epoch">Its <see cref="WriteEpochs">epoch</see>.</param>
/// <param name="IsAdmitted">True if every shard has <see cref="Shard.Admit">admitted</see> its part, so that none may reject it now.</param>
/// <param name="Sequence">Set for a <see cref="JointWrites">joint write</see>; otherwise each shard takes a number of its own.</param>
/// <param name="Intents">Set if the batch has wide integers.</param>
internal readonly record struct BatchTerms(TenantId Tenant, long Epoch, bool IsAdmitted, SequenceNumber? Sequence = null, WriteIntents? Intents = null);
