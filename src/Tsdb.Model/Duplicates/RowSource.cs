namespace Tsdb.Model.Duplicates;

/// <summary>The interface that rows come from. It decides their default rule, and what <c>keep</c> means for them.</summary>
internal enum RowSource : byte
{
    Lines,

    Records,

    /// <summary>Files and posts. Their identical rows are numbered already.</summary>
    Files,

    /// <summary>Posts to a table whose mapping an earlier release saved. Their device cannot answer a refusal.</summary>
    EarlierPosts,

    Mqtt,

    /// <summary>MQTT messages in line protocol, which has its own default.</summary>
    MqttLines,
}
