namespace Tsdb.Server.Tests.Endpoints.Import;

public sealed class AnnotatedCsvTests
{
    private const string Time = "1970-01-01T00:00:01.000000001Z";
    private const string Tables = $"""
        #group,false,false,true,false,false,true,true,true
        #datatype,string,long,dateTime:RFC3339,dateTime:RFC3339,long,string,string,string
        #default,_result,,,,,,,x
        ,result,table,_start,_time,_value,_field,_measurement,id
        ,,0,{Time},{Time},9007199254740993,n,m,
        ,,1,{Time},{Time},,n,m,null

        #group,false,false,false,false,true,true,false,true
        #datatype,string,long,dateTime:RFC3339Nano,double,string,string,string,string
        ,result,table,_time,_value,_field,_measurement,id,area
        ,,2,{Time},1.5,f,m,y,north

        """;

    private RunningServer _server = null!;
    private int _databases;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase(Tables, "m,id=x n=9007199254740993i 1000000001\nm,area=north,id=y f=1.5 1000000001")]
    [TestCase(
        ",result,table,_time,_value,_field,_measurement,a\r\n,r,0,1,1,f,m,x\r\n\r\n,result,table,_time,_value,_field,_measurement,b\r\n,r,1,2,2,f,m,y\r\n",
        "m,a=x f=1 1\nm,b=y f=2 2")]
    [TestCase(
        "#datatype,string,long,dateTime,string,string,string\n#group,false,false,false,true,true,false\n,result,table,_time,_measurement,t,s\n" +
        ",,0,1,m,a b,\"x\n#group,\"\"y\"\"\"\n,,0,2,m,a b,z \n",
        "m,t=a\\ b s=\"x\n#group,\\\"y\\\"\" 1\nm,t=a\\ b s=\"z \" 2")]
    [TestCase(
        "# a note\n#datatype tag,measurement,boolean,duration,unsignedLong,ignored,dateTime:number\nt,m,b,d,u,x,at\n#1,m,Y,1m1.5s,7,x,5\n# a note\n",
        "m,t=#1 b=true,d=61500000000i,u=7u 5")]
    [TestCase(
        "sep=;\n#constant measurement;m\n#concat;tag;t;${a}-${a}\n#timezone -0100\na|ignored;b|boolean:ja:|ja;d|double:,.;at|dateTime:02.01.2006\n" +
        "x;;1.000,5;01.01.1970\n",
        "m,t=x-x b=true,d=1000.5 3600000000000")]
    [TestCase("m|measurement,n|long,at|dateTime\nm,1,5\nm|measurement,n|long,at|dateTime\nm,2,5\n", "m n=2i 5")]
    public async Task Import_WithoutFormat_WritesTypedPoints(string text, string lines)
    {
        string database = $"d{Interlocked.Increment(ref _databases)}";

        Response import = await _server.WriteAsync($"/api/v1/import/csv?db={database}", text);

        Assert.That((import.Status, import.Text), Is.EqualTo((204, "")));
        string[] export = (await _server.GetAsync($"/api/v1/export?format=lp&db={database}")).Text.TrimEnd().Split('\n');
        Assert.That(export.SkipWhile(line => line[0] != 'm'), Is.EquivalentTo(lines.Split('\n')));
    }

    [TestCase("", Tables + "\n#datatype,string,string\n,error,reference\n,out of memory,\n", "line 15: the query that wrote the file failed")]
    [TestCase("", "#datatype measurement,long\nm,n\nm,1\nm,1.5\n", "1 samples written; line 4:")]
    [TestCase("", "#datatype measurement,string,long\nm,s,n\nm,\"a\nb\",1\nm,c,99999999999999999999\n", "line 5:")]
    [TestCase("", "#datatype measurement,field\nm,n\nm,\"1,x=2\"\n", "not a valid field")]
    [TestCase("", "#datatype measurement,tag,long\nm,t,n\nm,C:\\,1\n", "ends with a backslash")]
    [TestCase("", "#datatype measurement,float\nm,n\nm,1\n", "unknown data type")]
    [TestCase("", ",result,table,_time,_value\n,,0,1,1\n", "no _measurement")]
    [TestCase("", ",result,table,_value,_field,_measurement\n,,0,1,f,m\n", "no _time")]
    [TestCase("", ",result,table,_time,_measurement,a,b\n,,0,1,m,1,2\n", "indistinguishable")]
    [TestCase("_time:time,area:label,_value:metric", Tables, "1 samples written; line 5: the header of this table has no column")]
    [TestCase("5:time,9:label:id,6:metric:m", Tables, "line 11: this table has other columns")]
    [TestCase("at:time,a:metric", $"at,a\n{Time},1\nat,b\n{Time},2\n", "1 samples written; line 4:")]
    public async Task Import_RowThatCannotBeRead_IsRejected(string format, string text, string message)
    {
        Response import = await _server.WriteAsync($"/api/v1/import/csv?format={format}", text);

        Assert.That(import.Status, Is.EqualTo(400));
        Assert.That(import.Text, Does.Contain(message));
    }

    [TestCase("annotated", Tables)]
    [TestCase("concatenated", $"_time,id,area,_value\n{Time},x,north,1\n_time,area,id,_value\n{Time},north,y,1\n")]
    public async Task Import_WithFormat_ReadsEachTableByItsHeader(string metric, string text)
    {
        Response import = await _server.WriteAsync($"/api/v1/import/csv?format=_time:time,id:label,_value:metric:{metric}", text);

        Assert.That((import.Status, import.Text), Is.EqualTo((204, "")));
        Assert.That((await _server.GetAsync($"/api/v1/label/id/values?match[]={metric}")).Data.GetRawText(), Is.EqualTo("""["x","y"]"""));
    }
}
