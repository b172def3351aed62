# Writes the keys and files that each script of the oracle starts with.
$ErrorActionPreference = 'Stop'

ConvertFrom-Csv -Delimiter ' ' @'
Key Value
app/color blue
app/db/host db1
app/db/port 5432
app/debug 1
app/hosts/0 h0
app/hosts/1 h1
app/hosts/2 h2
app/keep-me yes
app-billing/rate 7
agent 007
deploy/version 7
env/DB_HOST db1
flags/beta False
flags/signing True
job/1 todo
job/2/done yes
job/3/done yes
user/anna {"email":"anna@example.org","active":true}
version 1.10
web/backends/fixed 10.0.0.1
web/port 80
'@ | Set-KvKey -Batch 100
Set-KvKey web/backends/registered 10.0.0.2 -TimeToLive 1h
Set-KvKey session/anna here -TimeToLive 1h
$null = Lock-KvResource deploy -Owner ci -NoExpiry
$null = Invoke-KvTask report -Schedule $env:RECENT_SCHEDULE { }

# The history of a script begins with the revision of this key.
Set-KvKey counter 9
$null = Compress-KvHistory (Get-KvKey counter).ModRevision -Confirm:$false

$null = New-Item config/db -ItemType Directory
Set-Content config/color green
Set-Content config/db/host db3
Set-Content app.yaml 'db: { host: db2, port: 5432 }'
Set-Content base.yaml 'color: red', 'db: { host: base, port: 05432 }'
Set-Content production.yaml 'db: { host: prod }'
Set-Content settings.json '{ "title": "Shop", "limit": 5 }'
Set-Content settings.toml 'title = "Shop"', '[db]', 'port = 1'
Set-Content settings.conf 'A=x # note', "B='it is'"
Set-Content settings.csv 'Key,Value', 'shop/title,Shop', 'shop/limit,5', 'app/color,red'
Set-Content hosts.csv 'Host,Ip', 'web1,10.0.0.1', 'web2,10.0.0.2'
Set-Content consul.json '[{ "key": "c/", "value": "" }, { "key": "c/a", "value": "MQ==" }]'
Set-Content motd.txt 'Welcome', 'to Kv'
Set-Content empty.txt '' -NoNewline
