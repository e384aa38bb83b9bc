namespace Tsdb.Storage.State;

/// <summary>What a <see cref="StateRecord"/> describes. The numbers never change meaning.</summary>
/// <remarks>A new kind needs only a number here. It is then logged, replicated, checkpointed, verified and moved like the others.</remarks>
internal enum StateKind : byte
{
    /// <summary>Fields, retention policies, continuous queries and dashboards.</summary>
    Schema = 1,

    /// <summary>The name of an InfluxDB database.</summary>
    Database = 2,

    /// <summary>The type, help and unit of a metric family.</summary>
    Metadata = 3,

    /// <summary>An exemplar.</summary>
    Exemplar = 4,

    /// <summary>A completed step of an upgrade.</summary>
    Upgrade = 5,

    /// <summary>A group of the ruler API.</summary>
    RuleGroup = 6,

    /// <summary>A group of the Pushgateway API, or a part of one.</summary>
    PushedGroup = 7,

    /// <summary>A part of the last retention decision.</summary>
    Retention = 8,

    /// <summary>A revision of the retention policies of a sharded cluster.</summary>
    PolicyRevision = 12,

    /// <summary>The virtual shards that the data of a shard group has.</summary>
    HeldShards = 9,

    /// <summary>Which of the tenants that have had one name the data belongs to.</summary>
    Incarnation = 10,

    /// <summary>The terms of the replicas of an HA cluster.</summary>
    Election = 14,

    /// <summary>The copy of the marker that gives a database its own series.</summary>
    SeparateDatabase = 20,

    /// <summary>The only database that had written a measurement of the shared series. Release 0.6.0 stored it, and nothing reads it.</summary>
    SoleWriter = 21,

    /// <summary>An alert that was announced, until its end is delivered.</summary>
    AnnouncedAlert = 22,

    /// <summary>The client ID and the subscriptions of the session at the MQTT broker.</summary>
    MqttSession = 23,

    /// <summary>A silence of alerts.</summary>
    Silence = 24,

    /// <summary>The number of the last request of a forwarding site that the data includes.</summary>
    Receipt = 25,

    /// <summary>A database whose tables remote write keeps sending, because an earlier release did.</summary>
    KeptDatabase = 26,

    /// <summary>The duration of a retention policy that applies by default.</summary>
    ConfirmedDuration = 30,
}
