using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>Cluster-wide settings, which make all nodes store, expire and roll up the same data.</summary>
internal static class SharedSettings
{
    /// <summary>Those that decide what is deleted, which a standby also takes from its primary.</summary>
    public static IReadOnlyList<Setting> Deleting { get; } =
    [
        StorageSettings.Retention, StorageSettings.RetentionRules, StorageSettings.RollupRules, StorageSettings.RetentionBytes, StorageSettings.RetentionGrace,
        StorageSettings.EnforceRetentionPolicies, TierSettings.Grace,
    ];

    public static IReadOnlyList<Setting> All { get; } =
    [
        .. Deleting, StorageSettings.MaxFields, TierSettings.Url, TierSettings.After,
        WriteSettings.AddDatabaseLabel, WriteSettings.MaxLineBytes, WriteSettings.MaxLabels, WriteSettings.MaxLabelNameBytes, WriteSettings.MaxLabelValueBytes,
        WriteSettings.MaxStringBytes, WriteSettings.StoreStrings,
        IngestSettings.HaReplicaLabel, IngestSettings.HaClusterLabel, IngestSettings.HaFailoverTimeout, IngestSettings.HaMaxClusters,
        OtlpTranslationSettings.TranslationStrategy, OtlpTranslationSettings.PromoteResourceAttributes, OtlpTranslationSettings.PromoteAllResourceAttributes,
        OtlpTranslationSettings.IgnoreResourceAttributes, OtlpTranslationSettings.KeepIdentifyingResourceAttributes,
        OtlpTranslationSettings.ConvertHistogramsToNhcb, OtlpTranslationSettings.KeepStartTimes, OtlpTranslationSettings.PromoteScopeMetadata,
        OtlpTranslationSettings.KeepCollidingAttributes,
    ];

    /// <summary>Finds a setting by its key, its option or their last part: <c>Storage:Retention</c>, <c>storage-retention</c>, <c>retention</c>.</summary>
    /// <exception cref="SettingException">The name is unknown, or the setting is per node.</exception>
    public static Setting Find(string name)
    {
        Setting? known = SettingNames.Find(name) ?? All.FirstOrDefault(setting => SettingNames.Find($"{setting.Key.Split(':')[0]}:{name}") == setting);
        return known is null ? throw new SettingException($"Unknown setting {name}. The cluster-wide settings are {NamesOf(All)}.")
            : All.Contains(known) ? known
            : throw new SettingException($"{known.Key} is set per node ({known.Option}). The cluster-wide settings are {NamesOf(All)}.");
    }

    /// <summary>Returns a node's values of the cluster-wide settings, by key.</summary>
    public static IEnumerable<(string Key, IReadOnlyList<string> Values)> Of(ServerOptions options) =>
        options.InEffect.Where(entry => All.Contains(entry.Setting)).Select(entry => (entry.Setting.Key, entry.Values));

    /// <summary>Overrides a node's own settings with the committed cluster-wide ones. Keys unknown to this version are ignored.</summary>
    /// <exception cref="SettingException">A value is invalid.</exception>
    public static ServerOptions Adopt(ServerOptions own, IEnumerable<(string Key, IReadOnlyList<string> Values)> committed)
    {
        // A node with tiered blocks cannot start without a tier, and a cluster that is down cannot be given one.
        var shared = SettingLayer.OfCluster(committed.Where(entry => All.Any(setting => setting.Key == entry.Key) && !MeansNoTier(entry)));
        var adopted = ServerOptions.Read([.. own.Layers, shared]);
        return own with
        {
            Write = adopted.Write,
            Ingest = adopted.Ingest,
            Storage = adopted.Storage,
            Otlp = own.Otlp with { Translation = adopted.Otlp.Translation },
            InEffect = adopted.InEffect,
        };
    }

    /// <summary>Returns true for the setting that a cluster has no storage tier.</summary>
    public static bool MeansNoTier((string Key, IReadOnlyList<string> Values) entry) =>
        entry.Key == TierSettings.Url.Key && entry.Values is [TierSettings.None];

    /// <summary>Returns each locally configured setting that differs from the cluster's, with its local and effective values.</summary>
    public static IEnumerable<(Setting Setting, string Local, string Effective)> FindDifferences(ServerOptions own, ServerOptions adopted) =>
        from given in own.InEffect.Zip(adopted.InEffect)
        where own.Layers.Any(layer => layer.TryGet(given.First.Setting.Key, out _)) && !given.First.Values.SequenceEqual(given.Second.Values)
        select (given.First.Setting, string.Join(", ", given.First.Values), string.Join(", ", given.Second.Values));

    private static string NamesOf(IEnumerable<Setting> settings) => string.Join(", ", settings.Select(setting => setting.Key));
}
